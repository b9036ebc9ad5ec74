import java.util.*;

/** The usual wrong version: producers and consumers share one wait set, and notify() wakes only one of them. */
class NotifyQueue<T> {
  record Delivery<T>(long receipt, T message) {}

  private final Deque<T> ready = new ArrayDeque<>();
  private final Map<Long, T> inFlight = new HashMap<>();
  private final int capacity;
  private long receipts;

  NotifyQueue(int capacity) { this.capacity = capacity; }

  // #excerpt notify
  synchronized void put(T message) throws InterruptedException {
    while (ready.size() + inFlight.size() >= capacity) wait();
    ready.add(message);
    notify();
  }

  synchronized Delivery<T> take() throws InterruptedException {
    while (ready.isEmpty()) wait();
    var delivery = new Delivery<>(++receipts, ready.remove());
    inFlight.put(delivery.receipt, delivery.message);
    return delivery;
  }

  synchronized void ack(long receipt) {
    if (inFlight.remove(receipt) != null) notify(); // Can wake a consumer.
  }
  // #end
}
