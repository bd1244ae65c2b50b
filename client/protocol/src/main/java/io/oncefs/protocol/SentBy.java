package io.oncefs.protocol;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Declares which roles may send a request. A request without it is refused for everybody. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@interface SentBy {
  CallContext.Role[] value();
}
