using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;

namespace MgrPlatform.Modules.Features.Calls;

/// <summary>Keeps a module's commands for one target in order while one of them waits for the target's descriptions. Thread-safe.</summary>
internal sealed class CommandOrder
{
    private readonly Lock _lock = new();
    private readonly Dictionary<(ModuleAgent, CommandTarget), Task> _last = [];

    /// <param name="start">Completes when the command is on its way. The next command does not wait for the inner task.</param>
    public async Task<T> SendAsync<T>(ModuleAgent sender, CommandTarget target, Func<Task<Task<T>>> start)
    {
        var key = (sender, target.IsDaemon ? target : default);
        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Task previous;
        lock (_lock)
        {
            previous = _last.GetValueOrDefault(key, Task.CompletedTask);
            _last[key] = started.Task;
        }

        Task<T> reply;
        try
        {
            await previous;
            reply = await start();
        }
        finally
        {
            lock (_lock)
            {
                if (_last[key] == started.Task)
                {
                    _last.Remove(key);
                }
            }

            started.SetResult();
        }

        return await reply;
    }
}
