package io.ringrift.agent;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Skips a test that needs several loopback addresses if the machine has only 127.0.0.1, as macOS does. */
public final class LoopbackRange implements ExecutionCondition {
    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        try {
            new ServerSocket(0, 1, InetAddress.ofLiteral("127.1.2.3")).close();
            return ConditionEvaluationResult.enabled("loopback has all of 127.0.0.0/8");
        } catch (IOException e) {
            return ConditionEvaluationResult.disabled("needs all of 127.0.0.0/8 on loopback, as Linux has it");
        }
    }
}
