package io.ringrift.agent.state;

import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.Job;
import io.ringrift.agent.state.model.KeyValue;
import io.ringrift.agent.state.model.QueueCommands;
import io.ringrift.agent.state.model.WorkSummary;
import java.util.OptionalLong;

/** Estimates how many bytes of stored documents the answer to a command will carry, without copying any. */
public final class AnswerSize {
    private AnswerSize() {}

    public static long of(Command command, ReplicatedState state) {
        return switch (command) {
            case Command.ClaimWork claim -> state.work().expectedBytes(claim);
            case Command.StartWork start -> ofItem(start.id(), state);
            case Command.CompleteWork complete -> ofItem(complete.id(), state);
            case Command.FailWork fail -> ofItem(fail.id(), state);
            case Command.ReturnWork back -> ofItem(back.id(), state);
            case Command.InterruptWork interrupt -> ofItem(interrupt.id(), state);
            case QueueCommands.Postpone postpone -> ofItem(postpone.id(), state);
            case Command.CancelWork(var id) -> ofItem(id, state);
            case Command.RetryWork(var id) -> ofItem(id, state);
            case Command.DeleteWork(var id) -> ofItem(id, state);
            case Command.GetWork(var id) -> ofItem(id, state);
            case QueueCommands.ReadAsWorker read -> ofItem(read.id(), state);
            case Command.StartJob start -> ofJob(start.id(), state);
            case Command.EndJob end -> ofJob(end.id(), state);
            case Command.DeleteJob(var id) -> ofJob(id, state);
            case Command.DeleteKey delete -> of(new Command.GetKey(delete.key()), state);
            case Command.GetKey _,
                    Command.ListKeys _,
                    Command.WatchKeys _,
                    Command.ListWork _,
                    Command.ListJobs _,
                    QueueCommands.Search _,
                    QueueCommands.ReadEnded _ ->
                state.prepare((Command.Read) command, OptionalLong.empty(), 0).bytes();
            default -> 0;
        };
    }

    /** Of an answer without work items. */
    static long of(Answer answer) {
        return switch (answer) {
            case Answer.Value(var value) -> value.size();
            case Answer.Values page ->
                page.values().stream().mapToLong(KeyValue::size).sum();
            case Answer.Changes page ->
                page.changes().stream()
                        .flatMap(change -> change.value().stream())
                        .mapToLong(KeyValue::size)
                        .sum();
            case Answer.Jobs page ->
                page.jobs().stream().mapToLong(each -> each.job().size()).sum();

            default -> 0;
        };
    }

    private static long ofItem(String id, ReplicatedState state) {
        return state.work().find(id).map(WorkSummary::size).orElse(0L);
    }

    private static long ofJob(String id, ReplicatedState state) {
        return state.job(id).map(Job::size).orElse(0L);
    }
}
