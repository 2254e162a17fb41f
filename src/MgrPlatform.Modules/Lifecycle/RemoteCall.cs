using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Runtimes.Rpc;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Modules.Lifecycle;

/// <summary>Calls a method of a module for another module.</summary>
internal static class RemoteCall
{
    public static async Task<JsonElement> RemoteAsync(
        this ModuleAgent agent, Action<Utf8JsonWriter> writeParameters, CancellationToken cancellationToken)
    {
        var run = await agent.Gate.EnterForModuleAsync(cancellationToken)
            ?? throw new ModuleCallException(-Errno.TryAgain, agent.WhyUnavailable());
        try
        {
            using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            deadline.CancelAfter(run.Limits.CommandDeadline);
            return await run.Runner.Begin("remote", writeParameters).WaitAsync(deadline.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new ModuleCallException(
                -Errno.TimedOut, $"module '{agent.Name}' did not respond within {run.Limits.CommandDeadline.TotalSeconds:0.#} s");
        }
        catch (ModuleCallException error)
        {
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
