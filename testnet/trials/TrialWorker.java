import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Instant;
import java.util.concurrent.ThreadLocalRandom;
import java.util.logging.Level;
import java.util.logging.Logger;
import rota.Worker;

/** The Java worker of workers_soak.py and workers_figures.py. Words: its app, and its journal. */
final class TrialWorker {
    private static final Logger LOG = Logger.getLogger("rota");

    public static void main(String[] words) throws IOException {
        PrintStream journal = new PrintStream(new FileOutputStream(words[1], true));
        LOG.setLevel(Level.FINE);
        LOG.setFilter(entry -> {
            if (entry.getMessage().endsWith("has its end recorded: succeeded")) {
                journal.print("taken " + entry.getMessage().split(" ")[1] + "\n");
            }
            return true;
        });
        new Worker(words[0]).slots(40).on("nap", run -> {
            String facts = " " + run.id() + " " + run.fence() + " " + run.key() + "\n";
            journal.print("start" + facts);
            Thread.sleep(ThreadLocalRandom.current().nextInt(200, 4_800));
            journal.print("end" + facts);
        }).on("stamp", run -> {
            Instant now = Instant.now();
            journal.print("stamp %d.%09d\n".formatted(now.getEpochSecond(), now.getNano()));
        }).run();
    }
}
