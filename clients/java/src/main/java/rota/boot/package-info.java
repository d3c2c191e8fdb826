/** Auto-configuration for Spring Boot 3. */
package rota.boot;
