package rota.spring;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.aop.SpringProxy;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.BeanNameAware;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.BridgeMethodResolver;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.scheduling.annotation.Async;
import rota.Listener;
import rota.RotaJob;
import rota.Worker;

/**
 * Runs a worker with the {@link RotaJob} methods and the {@link Listener}s of all beans.
 *
 * <pre>
 * &#64;Bean SpringWorker rota() { return new SpringWorker(new Worker("billing")); }
 * </pre>
 *
 * <p>It calls a bean's proxy, so transactions and other advice hold. It starts after all other
 * beans, and stops before them. Texts of the annotation may have placeholders: {@code ${name}}.
 */
public final class SpringWorker
        implements BeanFactoryAware, BeanNameAware, SmartInitializingSingleton, SmartLifecycle,
                DisposableBean {
    private final Worker worker;
    private ConfigurableListableBeanFactory beans;
    private String ownName;
    private boolean isAutoStartup = true;
    private boolean needsHandlers;
    private boolean hasScanned;

    /**
     * Takes over the start and the stop of a worker.
     *
     * @param worker with its settings, and not started
     */
    public SpringWorker(Worker worker) {
        this.worker = worker;
    }

    /**
     * Says whether it starts with the context; a test that has no node turns that off.
     *
     * @param isOn true by default
     * @return this bean
     */
    public SpringWorker autoStartup(boolean isOn) {
        isAutoStartup = isOn;
        return this;
    }

    /** {@return this bean, which then starts only if it finds a handler} */
    public SpringWorker onlyWithHandlers() {
        needsHandlers = true;
        return this;
    }

    /** {@return the worker, for {@link Worker#test}} */
    public Worker worker() {
        return worker;
    }

    @Override
    public void setBeanFactory(BeanFactory beans) {
        this.beans = (ConfigurableListableBeanFactory) beans;
    }

    @Override
    public void setBeanName(String name) {
        ownName = name;
    }

    /** Only now is each bean behind its last proxy. */
    @Override
    public void afterSingletonsInstantiated() {
        if (hasScanned) {
            return;
        }
        hasScanned = true;
        for (String name : namesOf(Object.class)) {
            jobsOf(targetClass(name)).forEach((method, job) -> register(use(name), method, job));
        }
        namesOf(Listener.class).forEach(name -> worker.listen((Listener) use(name)));
    }

    @Override
    public boolean isAutoStartup() {
        if (!needsHandlers) {
            return isAutoStartup;
        }
        afterSingletonsInstantiated();
        return isAutoStartup && worker.hasHandlers();
    }

    @Override
    public int getPhase() {
        return Integer.MAX_VALUE;
    }

    @Override
    public void start() {
        // A lazy bean is not told when the others are there.
        afterSingletonsInstantiated();
        if (!needsHandlers || worker.hasHandlers()) {
            worker.start();
        }
    }

    @Override
    public boolean isRunning() {
        return worker.isRunning();
    }

    @Override
    public void stop() {
        worker.close();
    }

    /** Waits here, since the context would wait only 30 s for the callback, whatever the grace. */
    @Override
    public void stop(Runnable callback) {
        stop();
        callback.run();
    }

    /** A context that fails while it starts stops nothing. */
    @Override
    public void destroy() {
        stop();
    }

    /** A scoped bean counts once, by its proxy. */
    private List<String> namesOf(Class<?> type) {
        return Arrays.stream(beans.getBeanNamesForType(type))
                .filter(name -> !ScopedProxyUtils.isScopedTarget(name))
                .toList();
    }

    /** A bean, which will be destroyed only after this one. */
    private Object use(String name) {
        beans.registerDependentBean(name, ownName);
        return beans.getBean(name);
    }

    /** Makes no lazy bean. */
    private Class<?> targetClass(String name) {
        String scoped = ScopedProxyUtils.getTargetBeanName(name);
        if (beans.containsBean(scoped)) {
            return targetClass(scoped);
        }
        Class<?> type = AutoProxyUtils.determineTargetClass(beans, name);
        boolean isProxy = type != null && SpringProxy.class.isAssignableFrom(type);
        return isProxy ? AopProxyUtils.ultimateTargetClass(beans.getBean(name)) : type;
    }

    private static Map<Method, RotaJob> jobsOf(Class<?> type) {
        MethodIntrospector.MetadataLookup<RotaJob> lookup =
                method -> AnnotationUtils.findAnnotation(method, RotaJob.class);
        try {
            return type == null ? Map.of() : MethodIntrospector.selectMethods(type, lookup);
        } catch (IllegalStateException | LinkageError error) {
            // Beans of libraries may name classes that the application does not have.
            System.getLogger("rota")
                    .log(System.Logger.Level.WARNING, "no @RotaJob is sought in " + type, error);
            return Map.of();
        }
    }

    private void register(Object bean, Method method, RotaJob job) {
        if (AopUtils.isCglibProxy(bean) && Modifier.isFinal(method.getModifiers())) {
            throw new IllegalStateException(method + " would miss its proxy; remove final");
        }
        Class<?> target = AopProxyUtils.ultimateTargetClass(bean);
        boolean isAsync = AnnotationUtils.findAnnotation(method, Async.class) != null
                || AnnotationUtils.findAnnotation(target, Async.class) != null;
        if (isAsync && method.getReturnType() == void.class) {
            throw new IllegalStateException(method + " would succeed before it ran; remove @Async");
        }
        Map<String, Object> values = new HashMap<>(AnnotationUtils.getAnnotationAttributes(job));
        values.replaceAll((element, value) ->
                value instanceof String text ? beans.resolveEmbeddedValue(text) : value);
        values.put("formerly", Arrays.stream(job.formerly())
                .map(beans::resolveEmbeddedValue)
                .toArray(String[]::new));
        worker.register(bean, invocable(method, bean), method,
                AnnotationUtils.synthesizeAnnotation(values, RotaJob.class, method));
    }

    /** The proxy of a generic interface has only the method's bridge. */
    private static Method invocable(Method method, Object bean) {
        Method exposed = Arrays.stream(method.getDeclaringClass().getDeclaredMethods())
                .filter(other -> AopUtils.isJdkDynamicProxy(bean) && other.isBridge())
                .filter(bridge -> BridgeMethodResolver.findBridgedMethod(bridge).equals(method))
                .findAny()
                .orElse(method);
        return AopUtils.selectInvocableMethod(exposed, bean.getClass());
    }
}
