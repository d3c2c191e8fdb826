// Quartz 2.3.2 as a rival: one instance of a cluster, whose one-time triggers each make an HTTP call.
// Clustered JDBC-URL RECEIVER-URL COUNT DUE-MS singly|together
// It prints the seconds that making COUNT triggers took, and runs until it is killed.
import java.net.HttpURLConnection;
import java.net.URL;
import java.util.Date;
import java.util.HashMap;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.quartz.Job;
import org.quartz.JobBuilder;
import org.quartz.JobDetail;
import org.quartz.JobExecutionContext;
import org.quartz.Scheduler;
import org.quartz.Trigger;
import org.quartz.TriggerBuilder;
import org.quartz.impl.StdSchedulerFactory;

public class Clustered {
    static String receiver;

    public static class Call implements Job {
        @Override
        public void execute(JobExecutionContext context) {
            try {
                HttpURLConnection call = (HttpURLConnection) new URL(receiver).openConnection();
                call.setDoOutput(true);
                call.getOutputStream().write(context.getMergedJobDataMap().getString("payload").getBytes());
                call.getInputStream().close();
            } catch (Exception error) {
                System.err.println("Clustered: " + error);
            }
        }
    }

    public static void main(String[] words) throws Exception {
        receiver = words[1];
        String[][] settings = {
            {"scheduler.instanceId", "AUTO"},
            {"scheduler.batchTriggerAcquisitionMaxCount", "64"},
            {"scheduler.idleWaitTime", "1000"},
            {"threadPool.threadCount", "64"},
            {"jobStore.class", "org.quartz.impl.jdbcjobstore.JobStoreTX"},
            {"jobStore.driverDelegateClass", "org.quartz.impl.jdbcjobstore.PostgreSQLDelegate"},
            {"jobStore.isClustered", "true"},
            {"jobStore.acquireTriggersWithinLock", "true"},
            {"jobStore.misfireThreshold", "600000"},
            {"jobStore.dataSource", "store"},
            {"dataSource.store.provider", "hikaricp"},
            {"dataSource.store.driver", "org.postgresql.Driver"},
            {"dataSource.store.URL", words[0]},
            {"dataSource.store.maxConnections", "16"},
        };
        Properties properties = new Properties();
        for (String[] setting : settings) properties.put("org.quartz." + setting[0], setting[1]);
        Scheduler scheduler = new StdSchedulerFactory(properties).getScheduler();
        scheduler.start();
        long start = System.nanoTime();
        var clients = Executors.newFixedThreadPool(8);
        var together = new HashMap<JobDetail, Set<? extends Trigger>>();
        for (int number = 0; number < Integer.parseInt(words[2]); number++) {
            var job = JobBuilder.newJob(Call.class).usingJobData("payload", "{\"order\":" + number + "}").build();
            var trigger = TriggerBuilder.newTrigger().startAt(new Date(Long.parseLong(words[3]))).build();
            if (words[4].equals("together")) together.put(job, Set.of(trigger));
            else clients.submit(() -> scheduler.scheduleJob(job, trigger));
        }
        scheduler.scheduleJobs(together, false);
        clients.shutdown();
        clients.awaitTermination(1, TimeUnit.HOURS);
        System.out.println((System.nanoTime() - start) / 1e9);
    }
}
