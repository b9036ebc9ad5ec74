import java.util.*;
import java.util.concurrent.*;
import java.util.function.LongConsumer;

/**
 * Forces the lost wakeups, and tests the rest of AckQueue. It needs only JDK 17 or later, and exits with 1 on a failure:
 *
 *     javac -d out *.java
 *     java -cp out QueueTest
 *
 * A and B are consumers. P and Q are producers. A list of them names the threads that are blocked after a step.
 */
final class QueueTest {
  interface Put { void put(String message) throws InterruptedException; }

  private static final long NEVER = TimeUnit.DAYS.toNanos(1);
  private static final long SOON = TimeUnit.MILLISECONDS.toNanos(20);
  private static boolean hasFailed;

  public static void main(String[] args) throws Exception {
    System.out.println("java " + System.getProperty("java.version"));
    lostWakeup();
    abandonedDelivery();
    staleReceipt();
    nack();
    stolenSlot();
    interruption();
    System.out.println(hasFailed ? "result failed" : "result passed");
    System.exit(hasFailed ? 1 : 0);
  }

  private static void lostWakeup() {
    var wrong = new NotifyQueue<String>(1);
    var before = fillAndAck(new Schedule(wrong, false), wrong::put, () -> wrong.take().receipt(), wrong::ack);
    before.forEach(blocked -> System.out.println("NotifyQueue blocks " + blocked));
    check("notify() leaves a producer blocked on an empty queue", before.get(3), List.of("B", "P"));

    var right = new AckQueue<String>(1, NEVER);
    var after = fillAndAck(new Schedule(right.lock, false), right::put, () -> right.take().receipt(), right::ack);
    after.forEach(blocked -> System.out.println("AckQueue blocks " + blocked));
    check("a message in flight occupies its slot", after.get(2), List.of("B", "P"));
    check("two conditions survive the same schedule", after.get(3), List.of());
  }

  private static List<List<String>> fillAndAck(Schedule schedule, Put queue, Callable<Long> take, LongConsumer ack) {
    // #excerpt schedule
    var receipts = new ConcurrentLinkedQueue<Long>();
    schedule.step("A", () -> receipts.add(take.call()));
    return List.of(
        schedule.step("B", () -> receipts.add(take.call())),
        schedule.step("P", () -> queue.put("order 1")),
        schedule.step("P", () -> queue.put("order 2")),
        schedule.step("A", () -> ack.accept(receipts.remove())));
    // #end
  }

  /** Both consumers start to wait before a deadline exists. The first to get the order never acknowledges it. */
  private static void abandonedDelivery() {
    var queue = new AckQueue<String>(1, SOON);
    var schedule = new Schedule(queue.lock, true);
    var received = new CopyOnWriteArrayList<String>();
    for (var name : List.of("A", "B")) schedule.step(name, () -> received.add(queue.take().message()));
    schedule.step("P", () -> queue.put("order 1"));
    System.out.println("deliveries " + received.size());
    check("an idle consumer receives an abandoned message", received, List.of("order 1", "order 1"));
  }

  private static void staleReceipt() {
    var queue = new AckQueue<String>(1, SOON);
    var schedule = new Schedule(queue.lock, true);
    var receipts = new CopyOnWriteArrayList<Long>();
    schedule.step("P", () -> queue.put("order 1"));
    for (var name : List.of("A", "B")) schedule.step(name, () -> receipts.add(queue.take().receipt()));
    check("a stale ack is rejected", queue.ack(receipts.get(0)), false);
    queue.nack(receipts.get(0));
    check("a stale ack or nack leaves the redelivery in flight", queue.ack(receipts.get(1)), true);
    check("a second ack is rejected", queue.ack(receipts.get(1)), false);
    check("an acknowledged message is not redelivered", schedule.step("A", queue::take), List.of("A"));
  }

  private static void nack() throws InterruptedException {
    var queue = new AckQueue<String>(2, NEVER);
    var schedule = new Schedule(queue.lock, false);
    queue.put("order 1");
    queue.put("order 2");
    queue.nack(queue.take().receipt());
    var first = queue.take();
    check("a nack returns the message to the front of a full queue", first.message(), "order 1");
    schedule.step("A", queue::take);
    check("a message in flight is invisible", schedule.step("B", queue::take), List.of("B"));
    check("a nack wakes a consumer", schedule.step("A", () -> queue.nack(first.receipt())), List.of());
  }

  /** Q holds the lock across the ack and its put, so it fills the slot before the signaled producer can run. */
  private static void stolenSlot() throws InterruptedException {
    var queue = new AckQueue<String>(1, NEVER);
    var schedule = new Schedule(queue.lock, false);
    queue.put("order 1");
    schedule.step("P", () -> queue.put("order 2"));
    var blocked = schedule.step("Q", () -> {
      queue.lock.lock();
      try {
        queue.ack(queue.take().receipt());
        queue.put("order 3");
      } finally { queue.lock.unlock(); }
    });
    check("a signaled producer waits again if its slot was taken", blocked, List.of("P"));
  }

  private static void interruption() throws InterruptedException {
    var queue = new AckQueue<String>(1, NEVER);
    var schedule = new Schedule(queue.lock, false);
    schedule.step("A", queue::take);
    check("an interrupt ends take()", schedule.interrupt("A"), List.of());
    queue.put("order 1");
    schedule.step("P", () -> queue.put("order 2"));
    schedule.step("Q", () -> queue.put("order 3"));
    check("an interrupt ends put()", schedule.interrupt("P"), List.of("Q"));
    var received = new CopyOnWriteArrayList<String>();
    schedule.step("A", () -> {
      long receipt = queue.take().receipt();
      Thread.currentThread().interrupt();
      queue.ack(receipt);
    });
    schedule.step("B", () -> received.add(queue.take().message()));
    check("an interrupted consumer can ack, and the remaining producer gets the slot", received, List.of("order 3"));
  }

  private static void check(String behavior, Object actual, Object expected) {
    boolean holds = actual.equals(expected);
    hasFailed |= !holds;
    System.out.println(holds ? "ok " + behavior : "FAILED " + behavior + ": expected " + expected + ", got " + actual);
  }
}
