using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.IO.Pipes;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Runner.Profiling;
using Microsoft.Win32.SafeHandles;

namespace MgrPlatform.Script;

/// <summary>Handles the <c>profile</c> requests on a run's pipes; see plugin-sdk/protocol/profiling.md.</summary>
internal sealed class ScriptProfiler(StackSampler sampler, CancellationToken stopping)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(5);

    private readonly ConcurrentDictionary<long, bool> _wanted = new();

    /// <summary>Runs until the script stops.</summary>
    public async Task ServeAsync(string pipes)
    {
        using var requests = new StreamReader(Open(pipes + ".requests", PipeDirection.In));
        await using var responses = Open(pipes + ".responses", PipeDirection.Out);
        while (await requests.ReadLineAsync(stopping) is { } line)
        {
            Receive(line, responses);
        }
    }

    /// <summary>Unlike a file stream, a pipe stream waits without a thread.</summary>
    private static AnonymousPipeClientStream Open(string path, PipeDirection direction)
    {
        using var file = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        var pipe = new SafePipeHandle(file.DangerousGetHandle(), ownsHandle: true);
        file.SetHandleAsInvalid();
        return new AnonymousPipeClientStream(direction, pipe);
    }

    private static IEnumerable<SampleSet.Frame> Frames(string trace) =>
        trace.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).Select(ParseFrame);

    /// <summary>Parses <c>at NAME (FILE:LINE:COLUMN)</c> or <c>at FILE:LINE:COLUMN</c>.</summary>
    private static SampleSet.Frame ParseFrame(string text)
    {
        var parts = (text.StartsWith("at ", StringComparison.Ordinal) ? text[3..] : text).Split(" (", 2);
        var name = parts.Length == 2 ? parts[0] : "(anonymous)";
        return parts[^1].Split(':') is [.. var file, var line, _] && int.TryParse(line, CultureInfo.InvariantCulture, out var number)
            ? new SampleSet.Frame(name, string.Join(':', file), number)
            : new SampleSet.Frame(name);
    }

    private void Receive(string line, Stream responses)
    {
        var message = JsonElement.Parse(line);
        var parameters = message.GetProperty("params");
        if (message.GetProperty("method").ValueEquals("cancel"))
        {
            _wanted.TryRemove(parameters.GetProperty("id").GetInt64(), out _);
        }
        else
        {
            _ = RespondAsync(message.GetProperty("id").GetInt64(), ProfileRequest.Read(parameters), responses);
        }
    }

    private async Task RespondAsync(long id, ProfileRequest request, Stream responses)
    {
        var samples = new SampleSet(request);
        if (request.Kind == "stacks")
        {
            samples.Add(Frames(await sampler.SampleAsync().WaitAsync(stopping) ?? ""), 1, "main");
        }
        else
        {
            _wanted[id] = true;
            await SampleCpuAsync(id, request, samples);
            _wanted.TryRemove(id, out _);
        }

        var response = new JsonObject { ["jsonrpc"] = "2.0", ["id"] = id, ["result"] = samples.ToJson() };
        await responses.WriteAsync(Encoding.UTF8.GetBytes(response.ToJsonString() + '\n'), stopping);
    }

    private async Task SampleCpuAsync(long id, ProfileRequest request, SampleSet samples)
    {
        Dictionary<string, TimeSpan> times = [];
        long bytes = 0;
        var clock = Stopwatch.StartNew();
        while (clock.Elapsed < request.Duration && _wanted.ContainsKey(id) && !samples.IsTruncated)
        {
            var started = clock.Elapsed;
            await Task.Delay(Interval, stopping);
            if (await sampler.SampleAsync().WaitAsync(stopping) is { } trace)
            {
                bytes += times.TryAdd(trace, TimeSpan.Zero) ? trace.Length * sizeof(char) : 0;
                times[trace] += clock.Elapsed - started;
                samples.IsTruncated = bytes > request.MaxBytes / 2 || times.Count >= request.MaxSamples;
            }
        }

        foreach (var (trace, time) in times)
        {
            samples.Add(Frames(trace).DefaultIfEmpty(new SampleSet.Frame(SampleSet.Unsampled)), (long)time.TotalMicroseconds);
        }
    }
}
