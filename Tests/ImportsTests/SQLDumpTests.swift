import Testing
import Vocabulary

@testable import Imports

@Suite struct `A dump of XXL-JOB's tables` {
    /// The same two jobs with MySQL's quoting, with standard quoting, and as PostgreSQL's `COPY`.
    ///
    /// In the first, the id `NULL` becomes 8, the next after 7. The stray quotes and semicolons in
    /// comments, strings and other tables must not confuse the parser.
    @Test(arguments: [
        #"""
        /*!40101 SET NAMES utf8; it's */;
        DROP TABLE IF EXISTS `xxl_job_info`; -- it's gone
        CREATE TABLE `xxl_job_info` (`id` int(11), `job_group` int COMMENT 'a, b;',
          `executor_handler` text, `executor_param` text, `add_time` datetime, PRIMARY KEY (`id`));
        INSERT INTO `xxl_job_log` VALUES (1, 'xxl_job_info');
        INSERT INTO `xxl_job_info` VALUES (7,2,'a','it\'s\\;\n',now()),(NULL,2,'b',NULL,NULL);
        insert into `db`.`xxl_job_group`(`id`, `app_name`) values (2, "shop")
        """#,
        #"""
        INSERT INTO "XXL_JOB_GROUP" ("ID", "APP_NAME") VALUES ('2', N'shop');
        INSERT INTO "XXL_JOB_INFO" (ID, JOB_GROUP, EXECUTOR_HANDLER, EXECUTOR_PARAM)
        VALUES (7, 2, 'a', 'it''s\;
        '), (8, 2, 'b', '');
        """#,
        """
        COPY public.xxl_job_log (id) FROM stdin;\nit's\n\\.
        COPY public.xxl_job_group (id, app_name) FROM stdin;\n2\tshop\n\\.
        COPY public.xxl_job_info (id, job_group, executor_handler, executor_param) FROM stdin;
        7\t2\ta\tit's\\\\;\\n\n8\t2\tb\t\\N\n\\.
        """,
    ])
    func `is read in its dialect`(text: String) throws {
        let jobs = try ImportKind.xxlJob.jobs(in: text)
        let tasks: [Value] = [
            ["app": "shop", "id": 7, "handler": "a", "param": "it's\\;\n"],
            ["app": "shop", "id": 8, "handler": "b"],
        ]
        #expect(jobs.map { $0.spec["executor"] } == tasks)
        // A row without `trigger_status` counts as stopped.
        #expect(jobs.map(\.pauseReason) == ["disabled", "disabled"])
    }

    @Test(arguments: [
        ("VALUES (1, 2)", "does not name the columns"), ("(id) SELECT 1", "no plain VALUES"),
        ("(id) VALUES (1), (2", "no plain VALUES"),
        ("(id) VALUES ('1", "ends inside a quoted string"),
        ("(id) VALUES (@id + 1)", "has an expression"),
        ("(id) VALUES (1); UPDATE xxl_job_info SET id = 2", "changes rows"),
    ])
    func `is refused if its SQL is incomplete or must be executed`(rest: String, words: String) {
        let problem = #expect(throws: Problem.self) {
            try ImportKind.xxlJob.jobs(in: "INSERT INTO xxl_job_info " + rest)
        }
        #expect(problem?.detail.contains(words) == true)
    }

    /// The second row is 30 February, which never comes, so its job gets no schedule.
    @Test(arguments: [
        ("CRON", "0 /5 * * * ?", "0 */5 * * * ?", ""), ("CRON", "0 0 0 30 2 ?", "", ""),
        ("FIX_DELAY", "90", "@every 1m30s", "1m30s"),
    ])
    func `may be JSON, with columns in capitals`(
        type: String,
        text: String,
        schedule: String,
        cooldown: String
    ) throws {
        let job = try ImportKind.xxlJob.job(of: [
            "ID": 1, "JOB_GROUP": 1, "EXECUTOR_HANDLER": "a", "SCHEDULE_TYPE": .string(type),
            "SCHEDULE_CONF": .string(text),
        ])
        #expect(job.refusal == nil)
        #expect([job.spec.text("schedule"), job.spec.text("cooldown")] == [schedule, cooldown])
        // The export does not name the app of group 1, which is the only difference reported.
        #expect(job.unaccepted == [.executors])
    }
}
