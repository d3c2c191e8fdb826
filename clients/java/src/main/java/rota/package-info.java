/**
 * Runs an application's methods as jobs of Rota.
 *
 * <p>Put {@link rota.RotaJob} on a method, and give its object to a {@link rota.Worker}. {@link
 * rota.Timers} starts a job later, unless the application cancels that.
 */
package rota;
