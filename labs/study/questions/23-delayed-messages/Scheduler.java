package questions.delayedmessages.scheduler;

import java.time.Duration;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.springframework.stereotype.Component;
import questions.Check;

// #excerpt scheduler
class Scheduler {
  record Task(long dueNanos, Runnable action) {}

  private final PriorityQueue<Task> heap =
      new PriorityQueue<>((a, b) -> Long.signum(a.dueNanos() - b.dueNanos()));

  synchronized void schedule(Runnable action, Duration delay) {
    heap.add(new Task(System.nanoTime() + delay.toNanos(), action));
    notifyAll(); // The head may have changed.
  }

  /** Each worker loops over take().run(). */
  synchronized Runnable take() throws InterruptedException {
    while (true) {
      while (heap.isEmpty()) wait();
      long nanos = heap.peek().dueNanos() - System.nanoTime();
      if (nanos <= 0) return heap.poll().action();
      TimeUnit.NANOSECONDS.timedWait(this, nanos);
    }
  }
}
// #end

/** Overdue tasks come in due order. A new task wakes a worker that waits for a later one, and does not run early. */
@Component
class SchedulerCheck implements Check {
  @Override
  public void run() throws Exception {
    var scheduler = new Scheduler();
    var ran = new CopyOnWriteArrayList<String>();
    scheduler.schedule(() -> ran.add("tomorrow"), Duration.ofDays(1));
    scheduler.schedule(() -> ran.add("second"), Duration.ofHours(-1));
    scheduler.schedule(() -> ran.add("first"), Duration.ofHours(-2));
    var worker = new Thread(() -> {
      try {
        while (true) scheduler.take().run();
      } catch (InterruptedException stopped) {
        // The check is over.
      }
    });
    worker.start();
    try {
      Check.eventually(Thread.State.TIMED_WAITING, worker::getState);
      var delay = Duration.ofMillis(200);
      long dueNanos = System.nanoTime() + delay.toNanos();
      scheduler.schedule(() -> ran.add(System.nanoTime() - dueNanos < 0 ? "early" : "on time"), delay);
      Check.eventually(List.of("first", "second", "on time"), () -> ran);
    } finally {
      worker.interrupt();
    }
  }
}
