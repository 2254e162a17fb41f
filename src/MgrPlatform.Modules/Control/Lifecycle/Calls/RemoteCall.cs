using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Modules.Control.Lifecycle.Calls;

/// <summary>Calls a method of a module for another module.</summary>
internal static class RemoteCall
{
    /// <param name="mustBeReadOnly">The call has skipped the guards of a change, and a reload may have replaced the method since.</param>
    public static async Task<JsonElement> RemoteAsync(
        this ModuleAgent agent, string method, bool mustBeReadOnly, Action<Utf8JsonWriter> writeParameters,
        CancellationToken cancellationToken)
    {
        var run = await agent.Gate.EnterForModuleAsync(cancellationToken)
            ?? throw new ModuleCallException(-Errno.TryAgain, agent.WhyUnavailable());
        var handler = new HandlerName("method", ModuleText.Printable(method));
        try
        {
            if (mustBeReadOnly && !run.Declarations.ReadOnlyMethods.Contains(method))
            {
                throw new ModuleCallException(
                    -Errno.TryAgain, $"the {handler} was not called, because a reload has changed whether it is read-only; try again");
            }

            using var timeout = run.StartDeadline();
            using var deadline = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
            return await run.Runner.Begin("remote", writeParameters).WaitAsync(deadline.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            var limit = $"within {run.Limits.CommandDeadline.TotalSeconds:0.#} s";
            run.Failures.ReportTimeout(handler, $"the {handler} did not finish {limit}");
            throw new ModuleCallException(-Errno.TimedOut, $"module '{agent.Name}' did not respond {limit}");
        }
        catch (ModuleCallException error)
        {
            // An error without a trace is deliberate, or the caller's mistake.
            if (error.Traceback is not null && !RpcErrors.IsDeliberate(error))
            {
                run.Failures.Report(handler, error.Message, error.Traceback);
            }

            var traceback = error.Traceback is null ? null : agent.Secrets.Apply(error.Traceback);
            throw new ModuleCallException(error.Errno, agent.Secrets.Apply(error.Message), traceback);
        }
        catch (RpcException error)
        {
            var reason = error.Message.Length == 0 ? $"; see 'ceph module logs {agent.Name}'" : $": {agent.Secrets.Apply(error.Message)}";
            throw new ModuleCallException(-Errno.InputOutput, $"module '{agent.Name}' exited during the call{reason}");
        }
        finally
        {
            run.Leave();
        }
    }
}
