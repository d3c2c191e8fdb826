import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import rota.Handler;
import rota.RotaJob;
import rota.Run;
import rota.Timers;
import rota.Worker;

/** The Java application of deployment.py. It must also compile with the released libraries. */
final class DeployedWorker {
    record Order(int format) {}

    private static final int BUILD = Integer.parseInt(System.getenv("BUILD"));
    private static final long PROCESS = ProcessHandle.current().pid();

    private final Timers timers = new Timers("java/order");
    private int count;

    public static void main(String[] words) {
        DeployedWorker application = new DeployedWorker();
        Worker worker = new Worker("java").build(BUILD).slots(16).grace(Duration.ofMillis(500));
        long period = (long) (1_000 / Double.parseDouble(System.getenv("TIMERS_PER_SECOND")));
        Executors.newSingleThreadScheduledExecutor()
                .scheduleAtFixedRate(application::setTimer, 0, period, TimeUnit.MILLISECONDS);
        worker.register(application).run();
    }

    @RotaJob(value = "java/tick", due = "* * * * * *",
            spec = "{\"overlap\": \"allow\", \"misfire\": \"all(1000)\"}")
    void tick(Run run) throws Exception {
        recorded(run, ignored -> {});
    }

    @RotaJob(value = "java/order", timers = true)
    void order(Order order, Run run) throws Exception {
        recorded(run, ignored -> {
            if (order.format() > BUILD) {
                throw new IllegalArgumentException("this payload is from a later build");
            }
        });
    }

    @RotaJob("nap")
    void nap(Integer seconds, Run run) throws Exception {
        recorded(run, ignored -> Thread.sleep(seconds * 1_000L));
    }

    private void setTimer() {
        if (Files.exists(Path.of("send-timers"))) {
            String key = PROCESS + "-" + count++;
            timers.set(key, Duration.ZERO, new Order(BUILD));
            record("set", "java/order@" + key);
        }
    }

    private static void recorded(Run run, Handler work) throws Exception {
        String job = run.job() + (run.shard().count() > 1 ? "#" + run.shard().index() : "");
        String key = job + "@" + run.timer().orElse(run.instant().toString());
        String outcome = "abort";
        record("begin", key);
        try {
            work.handle(run);
            outcome = "success";
        } finally {
            record(outcome, key);
        }
    }

    private static void record(String event, String key) {
        double now = System.currentTimeMillis() / 1e3;
        System.out.print(event + " " + key + " " + PROCESS + " " + now + "\n");
    }
}
