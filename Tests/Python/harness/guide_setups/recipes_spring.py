"""Provides the configuration of the page's test, and runs it with Debian's Spring and JUnit in place of Maven."""

import contextlib
from collections.abc import Iterator

from harness.guide_reader import GuideReader
from harness.java_library import SHORT_LIVED

JARS = [f"spring3-{name}" for name in ("core", "beans", "context", "aop", "expression", "transaction", "jdbc")]
JARS += [f"junit-jupiter-{name}" for name in ("api", "engine")]
JARS += [f"junit-platform-{name}" for name in ("commons", "console", "engine", "launcher", "reporting")]
JARS += ["opentest4j", "opentest4j-reporting-events", "opentest4j-reporting-schema", "apiguardian-api", "picocli", "aopalliance"]
JARS += ["commons-logging", "xerial-sqlite-jdbc"]
# Debian's Spring cannot read configuration classes of Java 17, so the beans are wired by hand.
CONFIG = """
import java.nio.file.*;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.*;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import rota.spring.SpringWorker;

class TestConfig {
    static GenericApplicationContext start() {
        var database = new DriverManagerDataSource("jdbc:sqlite:test.db");
        var jdbc = new JdbcTemplate(database);
        jdbc.execute("CREATE TABLE orders (number INTEGER PRIMARY KEY, state TEXT)");
        try {
            jdbc.batchUpdate(Files.readString(Path.of("outbox.sql")).strip().split(";"));
        } catch (java.io.IOException error) {
            throw new java.io.UncheckedIOException(error);
        }
        var proxy = new ProxyFactory(new Orders(database));
        proxy.addAdvice(new TransactionInterceptor(new DataSourceTransactionManager(database), new AnnotationTransactionAttributeSource()));
        var context = new GenericApplicationContext();
        context.getBeanFactory().registerSingleton("database", database);
        context.getBeanFactory().registerSingleton("orders", proxy.getProxy());
        var worker = new org.springframework.beans.factory.support.RootBeanDefinition(SpringWorker.class);
        worker.getConstructorArgumentValues().addGenericArgumentValue(new rota.Worker("shop"));
        context.registerBeanDefinition("rota", worker);
        context.getBeanFactory().addBeanPostProcessor(new org.springframework.beans.factory.config.BeanPostProcessor() {
            public Object postProcessBeforeInitialization(Object bean, String name) {
                return bean instanceof SpringWorker found ? found.autoStartup(false) : bean;
            }

            public Object postProcessAfterInitialization(Object bean, String name) {
                return bean;
            }
        });
        context.refresh();
        return context;
    }
}
"""


def provide(reader: GuideReader) -> None:
    (reader.home / "TestConfig.java").write_text(CONFIG)
    path = ":".join(["classes", *(f"/usr/share/java/{jar}.jar" for jar in JARS)])
    library = "clients/java/src/main/java/rota"
    sources = f"*.java {library}/*.java {library}/spring/Spring*.java clients/java/src/test/debian/*.java"
    java = f"java {' '.join(SHORT_LIVED)} --add-opens java.base/java.lang=ALL-UNNAMED -Xverify:none -cp {path}"
    junit = "org.junit.platform.console.ConsoleLauncher --select-class OrdersTest --fail-if-no-tests"
    reader.replacements["mvn test"] = f"javac -encoding UTF-8 -cp {path} -d classes {sources} && {java} {junit}"


@contextlib.contextmanager
def set_up(reader: GuideReader) -> Iterator[None]:
    provide(reader)
    reader.nodes = 0
    yield
