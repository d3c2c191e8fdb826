/** For applications of Spring 4.3 or later; nothing else in the library needs Spring. */
package rota.spring;
