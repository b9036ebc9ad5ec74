import java.util.*;
import java.util.concurrent.locks.*;

/**
 * A bounded queue with at-least-once delivery. A message occupies its slot until it is acknowledged.
 *
 * Invariants: ready + in flight <= capacity. All deliveries have the same timeout, so the oldest expires first. While a
 * message is in flight, no consumer waits without a deadline. The lock is package-private for the tests.
 */
// #excerpt queue
class AckQueue<T> {
  record Delivery<T>(long receipt, T message, long deadline) {}

  final ReentrantLock lock = new ReentrantLock();
  private final Condition notFull = lock.newCondition(), notEmpty = lock.newCondition();
  private final Deque<T> ready = new ArrayDeque<>();
  private final Map<Long, Delivery<T>> inFlight = new LinkedHashMap<>();
  private final long capacity, timeoutNanos;
  private long receipts;

  AckQueue(int capacity, long timeoutNanos) {
    if (capacity < 1 || timeoutNanos < 1) throw new IllegalArgumentException();
    this.capacity = capacity;
    this.timeoutNanos = timeoutNanos;
  }

  void put(T message) throws InterruptedException {
    Objects.requireNonNull(message);
    lock.lockInterruptibly();
    try {
      while (ready.size() + inFlight.size() >= capacity) notFull.await();
      ready.addLast(message);
      notEmpty.signalAll(); // Idle consumers must see its deadline.
    } finally { lock.unlock(); }
  }

  Delivery<T> take() throws InterruptedException {
    lock.lockInterruptibly();
    try {
      while (true) {
        long now = System.nanoTime();
        var oldest = inFlight.isEmpty() ? null : inFlight.values().iterator().next();
        if (oldest != null && oldest.deadline - now <= 0) nack(oldest.receipt);
        if (!ready.isEmpty()) {
          var delivery = new Delivery<>(++receipts, ready.remove(), now + timeoutNanos);
          inFlight.put(delivery.receipt, delivery);
          return delivery;
        }
        if (oldest == null) notEmpty.await();
        else notEmpty.awaitNanos(oldest.deadline - now);
      }
    } finally { lock.unlock(); }
  }

  boolean ack(long receipt) {
    lock.lock();
    try {
      if (inFlight.remove(receipt) == null) return false;
      notFull.signal();
      return true;
    } finally { lock.unlock(); }
  }

  void nack(long receipt) {
    lock.lock();
    try {
      var delivery = inFlight.remove(receipt);
      if (delivery == null) return;
      ready.addFirst(delivery.message);
      notEmpty.signal();
    } finally { lock.unlock(); }
  }
}
// #end
