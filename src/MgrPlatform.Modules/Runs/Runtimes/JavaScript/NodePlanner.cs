using System.Collections.Immutable;
using System.Globalization;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.Modules.Runs.Runtimes.Child;

namespace MgrPlatform.Modules.Runs.Runtimes.JavaScript;

/// <summary>Starts JavaScript modules: the plugin's own node or the host's, with the SDK's runner.</summary>
internal sealed class NodePlanner(ModuleHostOptions options) : ILaunchPlanner
{
    /// <summary>The range of sizes for each half of V8's young generation.</summary>
    private const int MinSemiSpaceMib = 16, MaxSemiSpaceMib = 64;

    private static readonly Version Oldest = new(26, 0);

    /// <summary>
    /// Node.js has no function that returns OpenSSL's directory, but a shared OpenSSL contains it as text. The OpenSSL that is built into
    /// Node.js uses the system's directory. An error after the version leaves only the files unknown.
    /// </summary>
    public static readonly ImmutableArray<string> Question =
    [
        "-e",
        """
        console.log(process.execPath + '\n' + process.versions.node);
        console.log('certificates=' + process.config.variables.openssl_system_ca_path);
        const fs = require('fs');
        const library = /\/.*\/libcrypto\.so[.\d]*$/m.exec(fs.readFileSync('/proc/self/maps', 'utf8'));
        const code = library ? fs.readFileSync(library[0]) : Buffer.alloc(0);
        const start = code.indexOf('OPENSSLDIR: "');
        if (start >= 0) console.log('openssl=' + code.toString('utf8', start, start + 4096).split(/["\0]/)[1]);
        """,
    ];

    private string Runner => Path.Combine(options.SdkDirectory, "javascript", "runner.mjs");

    public string? FindObstacle(RunnerStart start) =>
        Interpreter.FindObstacle(start, Program(start), Question, Oldest, "Node.js")
        ?? (File.Exists(Runner) ? null : $"the JavaScript SDK is not at {Runner}");

    public Task<LaunchPlan> PlanAsync(RunnerStart start, CancellationToken cancellationToken)
    {
        var heap = start.CurrentHeapLimit();
        var node = Interpreter.FindTrusted(start, Program(start), Question);
        return Task.FromResult(new LaunchPlan(
            node?.Path ?? Program(start),
            [.. HeapOptions(heap), LoaderOption(options), Runner],
            ImmutableDictionary<string, string>.Empty,
            start.Plugin.Manifest?.Entry,
            CanDumpStacks: false) { Engine = "node", Heap = heap, InterpreterFiles = node?.Files ?? InterpreterFiles.Unknown });
    }

    /// <summary>Worker threads and forked processes inherit this option, so they also load TypeScript and find <c>mgrp</c>.</summary>
    public static string LoaderOption(ModuleHostOptions options)
    {
        var path = Path.GetFullPath(Path.Combine(options.SdkDirectory, "javascript", "register.mjs"));
        return "--import=file://" + string.Join('/', path.Split('/').Select(Uri.EscapeDataString));
    }

    private static IEnumerable<string> HeapOptions(HeapLimit heap)
    {
        // A module without a limit needs the option too, because V8's default is at most 4 GiB.
        yield return string.Create(CultureInfo.InvariantCulture, $"--max-old-space-size={heap.Bytes >> 20}");

        // The young generation takes up to three semi-spaces, which get the tenth of the limit that the old generation leaves.
        if (!heap.IsUnlimited)
        {
            var size = Math.Clamp(heap.MemoryMib / 30, MinSemiSpaceMib, MaxSemiSpaceMib);
            var rounded = 1 << int.Log2(size); // V8 would round it up to a power of two.
            yield return string.Create(CultureInfo.InvariantCulture, $"--max-semi-space-size={rounded}");
        }
    }

    private string Program(RunnerStart start) => start.Plugin.Manifest?.Interpreter ?? options.Node;
}
