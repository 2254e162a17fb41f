using System.Globalization;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;

/// <summary>Sends commands and reports what it knows of their results when it is notified.</summary>
[NotifyTypes("command")]
public sealed class Asker : MgrModule
{
    private readonly Lock _lock = new();
    private Task _reply = Task.CompletedTask;
    private TaskCompletionSource<bool> _seen = new();

    [ModuleCommand("asker early", Permission = "r", Description = "Count the notifications that arrive before their result")]
    public async Task<string> Early(string send, CancellationToken cancellationToken)
    {
        var count = 0;
        for (var number = 0; number < 200; number++)
        {
            lock (_lock)
            {
                var command = new JsonObject { ["prefix"] = send };
                _seen = new(TaskCreationOptions.RunContinuationsAsynchronously);
                _reply = Host.SendCommandAsync(new CephTarget("mon", ""), command, cancellationToken, tag: $"{number}").AsTask();
            }

            count += await _seen.Task.WaitAsync(cancellationToken) ? 0 : 1;
        }

        return $"{count}";
    }

    [ModuleCommand("asker nested", Permission = "r", Description = "Send a command with so many nested arrays, and print the error")]
    public async Task<string> Nested(int depth, CancellationToken cancellationToken)
    {
        var nested = new JsonArray();
        for (var level = 1; level < depth; level++)
        {
            nested = new JsonArray(nested);
        }

        try
        {
            var command = new JsonObject { ["prefix"] = "osd dump", ["x"] = nested };
            return (await Host.SendCommandAsync(new CephTarget("mon", ""), command, cancellationToken)).Status;
        }
        catch (ModuleCallException error)
        {
            return error.Message;
        }
    }

    [ModuleCommand("asker culture", Permission = "r", Description = "Format a number for a named culture")]
    public string Culture() => 1.5.ToString(new CultureInfo("en-US"));

    protected override Task NotifyAsync(ModuleNotification notification, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            _seen.TrySetResult(_reply.IsCompleted);
        }

        return Task.CompletedTask;
    }
}
