package rota.boot;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.autoconfigure.jackson.JacksonAutoConfiguration;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.util.function.SingletonSupplier;
import rota.Connection;
import rota.PayloadMapper;
import rota.Worker;
import rota.spring.SpringWorker;

/** Makes beans from the {@code rota.*} properties, unless the application has its own worker. */
@AutoConfiguration(after = JacksonAutoConfiguration.class)
@ConditionalOnMissingBean({SpringWorker.class, Worker.class})
public final class RotaAutoConfiguration {
    private static final Map<String, String> VARIABLES = Map.of(
            "rota.url", "ROTA_URL", "rota.token", "ROTA_TOKEN",
            "rota.token-file", "ROTA_TOKEN_FILE", "rota.authority-file", "ROTA_AUTHORITY_FILE");

    private final Binder properties;

    RotaAutoConfiguration(Environment environment) {
        properties = Binder.get(environment);
        if (!environment.containsProperty("rota.app")) {
            System.getLogger("rota").log(System.Logger.Level.INFO,
                    "no worker is configured; set rota.app to run @RotaJob methods");
        }
    }

    @Bean("rota.client")
    RotaClient client(ObjectProvider<Connection> own, Optional<PayloadMapper> mapper) {
        return new RotaClient(SingletonSupplier.of(
                () -> Optional.ofNullable(own.getIfAvailable()).or(this::connection)), mapper);
    }

    @Bean("rota.worker")
    @ConditionalOnProperty("rota.app")
    SpringWorker worker(RotaClient client) {
        Worker worker = new Worker(properties.bind("rota.app", String.class).get());
        properties.bind("rota.build", Long.class).ifBound(worker::build);
        properties.bind("rota.slots", Integer.class).ifBound(worker::slots);
        properties.bind("rota.grace", Duration.class).ifBound(worker::grace);
        client.connection.get().ifPresent(worker::connection);
        client.mapper.ifPresent(worker::mapper);
        return new SpringWorker(worker)
                .onlyWithHandlers()
                .autoStartup(properties.bind("rota.auto-startup", Boolean.class).orElse(true));
    }

    private Optional<Connection> connection() {
        Map<String, String> given = new HashMap<>();
        VARIABLES.forEach((property, variable) ->
                properties.bind(property, String.class).ifBound(text -> given.put(variable, text)));
        given.values().removeIf(String::isEmpty);
        boolean hasToken = given.containsKey("ROTA_TOKEN") || given.containsKey("ROTA_TOKEN_FILE");
        return hasToken ? Optional.of(Connection.from(given)) : Optional.empty();
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ObjectMapper.class)
    static class WithJackson {
        @Bean("rota.mapper")
        @ConditionalOnMissingBean
        @ConditionalOnSingleCandidate(ObjectMapper.class)
        PayloadMapper mapper(ObjectMapper jackson) {
            return new PayloadMapper() {
                @Override
                public Object read(String json, Type type) throws IOException {
                    return jackson.readValue(json, jackson.constructType(type));
                }

                @Override
                public String write(Object payload) throws IOException {
                    return jackson.writeValueAsString(payload);
                }
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({HealthIndicator.class, ConditionalOnEnabledHealthIndicator.class})
    @ConditionalOnProperty("rota.app")
    static class WithActuator {
        @Bean
        @ConditionalOnMissingBean(name = "rotaHealthIndicator")
        @ConditionalOnEnabledHealthIndicator("rota")
        HealthIndicator rotaHealthIndicator(SpringWorker bean) {
            return () -> {
                if (!bean.isAutoStartup() && !bean.isRunning()) {
                    return Health.unknown().withDetail("running", false).build();
                }
                Health.Builder health = Health.up();
                if (!bean.isRunning() || bean.worker().isTokenRefused()) {
                    health.down().withDetail("tokenRefused", bean.worker().isTokenRefused());
                } else if (!bean.worker().isHealthy()) {
                    // The application's overall health ignores a status that it does not know.
                    health.status("DISCONNECTED");
                }
                return health.withDetail("running", bean.isRunning()).build();
            };
        }
    }
}
