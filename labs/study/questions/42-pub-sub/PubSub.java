package questions.pubsub;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.springframework.stereotype.Component;
import questions.Check;
import questions.Outage;

class LoopBus {
  final Map<String, List<Consumer<String>>> topics = new ConcurrentHashMap<>();

  // #excerpt before
  void publish(String topic, String event) {
    for (var handler : topics.getOrDefault(topic, List.of())) handler.accept(event);
  }
  // #end
}

class QueuedBus {
  static final int CAPACITY = 3;
  static final long BACKOFF_NANOS = 10_000_000;

  // #excerpt after
  record Subscriber(Consumer<String> handler, Semaphore slots, ExecutorService worker) {}

  final Map<String, List<Subscriber>> topics = new ConcurrentHashMap<>();

  void subscribe(String topic, Consumer<String> handler) {
    var subscriber = new Subscriber(handler, new Semaphore(CAPACITY), Executors.newSingleThreadExecutor());
    topics.computeIfAbsent(topic, _ -> new CopyOnWriteArrayList<>()).add(subscriber);
  }

  void publish(String topic, String event) throws InterruptedException {
    for (var subscriber : topics.getOrDefault(topic, List.of())) {
      subscriber.slots.acquire(); // Bounds the executor's queue.
      subscriber.worker.execute(() -> deliver(subscriber, event));
    }
  }

  void deliver(Subscriber subscriber, String event) {
    while (true) {
      try {
        subscriber.handler.accept(event);
        subscriber.slots.release();
        return;
      } catch (RuntimeException failed) {
        LockSupport.parkNanos(BACKOFF_NANOS);
      }
    }
  }

  void close() { // Waits for the queued events.
    for (var subscribers : topics.values()) subscribers.forEach(each -> each.worker.close());
  }
  // #end
}

/** While mail hangs, the loop delivers nothing to audit, and the queues deliver three events. Then mail has an outage. */
@Component
class PubSubCheck implements Check {
  private static final List<String> EVENTS = List.of("1", "2", "3", "4", "5");

  @Override
  public void run() throws Exception {
    var mailed = new CopyOnWriteArrayList<String>();
    var audited = new CopyOnWriteArrayList<String>();
    var server = new Semaphore(0);

    var loop = new LoopBus();
    loop.topics.put("orders", List.of(_ -> server.acquireUninterruptibly(), audited::add));
    var blocked = Thread.ofPlatform().start(() -> loop.publish("orders", "0"));
    Check.eventually(true, server::hasQueuedThreads);
    Check.eventually(List.of(), () -> audited);
    server.release();
    blocked.join();
    audited.clear();

    var bus = new QueuedBus();
    var outage = new Outage();
    bus.subscribe("orders", event -> {
      server.acquireUninterruptibly();
      outage.call();
      mailed.add(event);
    });
    bus.subscribe("orders", audited::add);
    bus.subscribe("refunds", audited::add);
    var publisher = Thread.ofPlatform().start(() -> {
      try {
        for (var event : EVENTS) bus.publish("orders", event);
      } catch (InterruptedException interrupted) {
        throw new IllegalStateException(interrupted);
      }
    });
    Check.eventually(true, bus.topics.get("orders").getFirst().slots()::hasQueuedThreads);
    Check.eventually(EVENTS.subList(0, QueuedBus.CAPACITY), () -> audited);
    server.release(Outage.CALLS + EVENTS.size());
    publisher.join();
    bus.close();
    if (!mailed.equals(EVENTS) || !audited.equals(EVENTS)) throw new IllegalStateException(mailed + " " + audited);
  }
}
