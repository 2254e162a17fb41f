using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Runs.Runtimes.Sampling;

/// <summary>
/// Sends <c>profile</c> requests to one run. At most one for the stacks and one other await a response, so a blocked runner collects no
/// queue. The tasks fail with a <see cref="CommandException"/>, and have no timeout. Thread-safe.
/// </summary>
internal sealed class RunSampler(RunnerStart start, Func<string, Action<Utf8JsonWriter>, RunnerCall> begin)
{
    private const int UnknownMethod = -38;
    private const int MaxErrorLength = 500;

    /// <summary>How long after a profile's planned end a slowed native call may still be running.</summary>
    private static readonly TimeSpan MaxOverrun = TimeSpan.FromMinutes(2);

    private readonly Lock _lock = new();
    private Task<Profile>? _stacks;
    private Task<Profile>? _measurement;
    private (ProfileKind Kind, TimeProvider Time, long Started, TimeSpan Duration) _last;

    /// <summary>Completes when no CPU or memory profile is in progress.</summary>
    public Task Idle => _measurement ?? Task.CompletedTask;

    /// <summary>The profile that slows the run now. It becomes null even if the runner never responds, so a hang is still ended.</summary>
    public ProfileKind? Slowdown
    {
        get
        {
            lock (_lock)
            {
                return !Idle.IsCompleted && _last.Time.GetElapsedTime(_last.Started) < _last.Duration + MaxOverrun ? _last.Kind : null;
            }
        }
    }

    public Task<Profile> StacksAsync()
    {
        lock (_lock)
        {
            return _stacks is { IsCompleted: false }
                ? _stacks
                : _stacks = CallAsync(ProfileKind.Stacks, TimeSpan.Zero, maxBytes: 0, CancellationToken.None);
        }
    }

    /// <param name="stop">Makes the runner stop and respond early.</param>
    public Task<Profile> MeasureAsync(ProfileKind kind, TimeSpan duration, long maxBytes, TimeProvider time, CancellationToken stop)
    {
        lock (_lock)
        {
            if (!Idle.IsCompleted)
            {
                throw new CommandException(Errno.Busy, "another profile of it is in progress; try again later");
            }

            _last = (kind, time, time.GetTimestamp(), duration);
            return _measurement = CallAsync(kind, duration, maxBytes, stop);
        }
    }

    private async Task<Profile> CallAsync(ProfileKind kind, TimeSpan duration, long maxBytes, CancellationToken stop)
    {
        var maxSamples = kind == ProfileKind.Stacks ? Profile.MaxThreads : Profile.MaxSamples;
        try
        {
            var call = begin("profile", writer =>
            {
                writer.WriteString("kind", kind.ToString().ToLowerInvariant());
                writer.WriteNumber("duration_ms", (long)duration.TotalMilliseconds);
                writer.WriteNumber("max_bytes", maxBytes);
                writer.WriteNumber("max_depth", Profile.MaxDepth);
                writer.WriteNumber("max_samples", maxSamples);
            });
            using var cancellation = stop.Register(call.Cancel);
            return Profile.Read(await call.Reply, maxSamples, start.Folder, start.Log.Mask);
        }
        catch (ModuleCallException error)
        {
            var reason = error.Errno == UnknownMethod ? "its runner has no profiler" : error.Message;
            throw new CommandException(Errno.NotSupported, Clean(reason));
        }
        catch (FormatException error)
        {
            throw new CommandException(Errno.InputOutput, $"its runner returned an invalid profile: {error.Message}");
        }
        catch (RpcException error)
        {
            throw new CommandException(Errno.InputOutput, error.Message.Length > 0 ? Clean(error.Message) : "it has exited");
        }
    }

    private string Clean(string text) => ModuleText.Cut(start.Log.Mask(text), MaxErrorLength);
}
