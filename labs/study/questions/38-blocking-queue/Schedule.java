import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Forces an order on real threads. A step ends only when every thread has finished or waits for a signal.
 *
 * Invariant: thread states are read under the queue's lock, so no signal is under way. A thread that was signaled is
 * queued for a ReentrantLock, and HotSpot reports a notified one as BLOCKED. Elapsed time never decides a result.
 */
final class Schedule {
  interface Action { void run() throws Exception; }

  private static final long STEP_SECONDS_MAX = 60;

  private final Map<String, Thread> threads = new TreeMap<>();
  private final Map<String, Exception> failures = new ConcurrentHashMap<>();
  private final Set<Thread.State> idle = EnumSet.of(Thread.State.TERMINATED, Thread.State.WAITING);
  private final Object lock;

  /**
   * @param lock The queue's ReentrantLock, or the object on which it synchronizes.
   * @param awaitsTimeouts Whether a step also lasts until all timed waits have ended.
   */
  Schedule(Object lock, boolean awaitsTimeouts) {
    this.lock = lock;
    if (!awaitsTimeouts) idle.add(Thread.State.TIMED_WAITING);
  }

  /** Runs the action on a new thread. Returns the names of all threads that are then blocked. */
  List<String> step(String name, Action action) {
    var thread = new Thread(() -> {
      try {
        action.run();
      } catch (InterruptedException interrupted) {
        // interrupt() ends a thread in this way.
      } catch (Exception failure) {
        failures.put(name, failure);
      }
    });
    thread.setDaemon(true);
    var previous = threads.put(name, thread);
    if (previous != null && previous.getState() != Thread.State.TERMINATED)
      throw new IllegalStateException(name + " is still blocked");
    thread.start();
    return settle();
  }

  List<String> interrupt(String name) throws InterruptedException {
    var thread = threads.get(name);
    thread.interrupt();
    TimeUnit.SECONDS.timedJoin(thread, STEP_SECONDS_MAX);
    return settle();
  }

  private List<String> settle() {
    long start = System.nanoTime();
    while (!isSettled()) {
      if (TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start) > STEP_SECONDS_MAX)
        throw new IllegalStateException("A thread neither finishes nor waits");
      Thread.yield();
    }
    if (!failures.isEmpty()) throw new IllegalStateException("Threads failed: " + failures);
    return threads.keySet().stream().filter(name -> threads.get(name).getState() != Thread.State.TERMINATED).toList();
  }

  private boolean isSettled() {
    if (lock instanceof ReentrantLock explicit) {
      if (explicit.hasQueuedThreads() || !explicit.tryLock()) return false;
      try {
        return areIdle() && !explicit.hasQueuedThreads();
      } finally { explicit.unlock(); }
    }
    synchronized (lock) { return areIdle(); }
  }

  private boolean areIdle() {
    return threads.values().stream().allMatch(thread -> idle.contains(thread.getState()));
  }
}
