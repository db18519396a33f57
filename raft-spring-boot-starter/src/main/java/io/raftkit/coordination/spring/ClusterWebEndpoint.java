package io.raftkit.coordination.spring;

import io.raftkit.error.RaftException;
import java.util.Map;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.EndpointWebExtension;

/** Puts the reason why an action failed into the HTTP response. Spring Boot's own error response omits it. */
@EndpointWebExtension(endpoint = ClusterEndpoint.class)
final class ClusterWebEndpoint {
    private static final int METHOD_NOT_ALLOWED = 405;

    private final ClusterEndpoint endpoint;

    ClusterWebEndpoint(ClusterEndpoint endpoint) {
        this.endpoint = endpoint;
    }

    @WriteOperation
    public WebEndpointResponse<Map<String, Object>> change(@Selector String action, String target)
            throws InterruptedException {
        try {
            return new WebEndpointResponse<>(endpoint.change(action, target));
        } catch (InvalidEndpointRequestException e) {
            return refusal(WebEndpointResponse.STATUS_BAD_REQUEST, e);
        } catch (UnsupportedOperationException e) {
            return refusal(METHOD_NOT_ALLOWED, e);
        } catch (IllegalStateException | RaftException e) {
            return refusal(WebEndpointResponse.STATUS_SERVICE_UNAVAILABLE, e);
        }
    }

    private static WebEndpointResponse<Map<String, Object>> refusal(int status, RuntimeException cause) {
        return new WebEndpointResponse<>(
                Map.of("status", status, "message", String.valueOf(cause.getMessage())), status);
    }
}
