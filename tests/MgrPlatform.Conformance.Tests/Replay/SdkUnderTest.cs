namespace MgrPlatform.Conformance.Tests.Replay;

/// <summary>One SDK: how its runner is started, and where its conformance modules are.</summary>
/// <param name="Language">What its <c>hello</c> says.</param>
/// <param name="Interpreter">The program that must be there.</param>
/// <param name="Runner">The interpreter's argument.</param>
/// <param name="FolderOf">The folder of a conformance module.</param>
/// <param name="EntryOf">The file that a manifest would name, or null.</param>
internal sealed record SdkUnderTest(
    string Language, string Interpreter, string Runner, Func<string, string> FolderOf, Func<string, string?> EntryOf)
{
    public static IReadOnlyList<SdkUnderTest> All { get; } =
    [
        new("javascript", "node", InSdk("javascript", "runner.mjs"), plugin => InSdk("javascript", plugin), static _ => null),
        new("python", "python3", InSdk("python", "mgrp_runner.py"), plugin => InSdk("python", plugin), static _ => null),
        new("dotnet", "dotnet", Path.Combine(Repository.OutputOf("MgrPlatform.PluginSdk.Runner"), "MgrPlatform.PluginSdk.Runner.dll"),
            Repository.OutputOf, static plugin => plugin + ".dll"),
    ];

    /// <summary>Jint, in the host too, and the launchers, which are told on their stdin what to run.</summary>
    public static IReadOnlyList<SdkUnderTest> Others { get; } =
    [
        FindNativeJint() is { } native
            ? All[0] with { Name = "jint", Interpreter = "env", Runner = native }
            : All[0] with { Name = "jint", Interpreter = "dotnet", Runner = Built("Script.Native", "mgrp-js") },
        All[1] with { Name = "python, forked", Runner = InSdk("python", "mgrp_parent.py"), IsLauncher = true },
        .. All.Select(static sdk => sdk with
        {
            Name = $"{sdk.Language}, shared", Interpreter = "dotnet", Runner = Built("SharedRunner", "mgrp-shared"), IsLauncher = true,
        }),
    ];

    public string Name { get; private init; } = Language;

    public bool IsLauncher { get; private init; }

    public string Folder => Path.Combine(Repository.Root, "plugin-sdk", Language);

    public static SdkUnderTest Of(string name) => All.Concat(Others).Single(sdk => sdk.Name == name);

    /// <summary>The interpreter's full path. Without one the test is skipped; in CI, where it must be there, it fails.</summary>
    public string RequireInterpreter()
    {
        if (Interpreter == "node" && Environment.GetEnvironmentVariable("CI") != "true")
        {
            TestKit.Require.Runtime("node");
        }

        var found = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
            .Select(folder => Path.Combine(folder, Interpreter)).FirstOrDefault(File.Exists);
        Assert.SkipWhen(
            found is null && Environment.GetEnvironmentVariable("CI") != "true",
            $"there is no {Interpreter} on this machine's PATH");
        return found ?? throw new Xunit.Sdk.XunitException($"there is no {Interpreter} on PATH, and this is CI: install it");
    }

    /// <summary>The <c>mgrp-js</c> of the installation that <c>MGRP</c> names, if that one is NativeAOT.</summary>
    private static string? FindNativeJint() => Environment.GetEnvironmentVariable("MGRP") is { } mgrp && File.Exists($"{mgrp}-native")
        ? Path.Combine(Path.GetDirectoryName(mgrp)!, "sdk", "jint", "mgrp-js")
        : null;

    private static string Built(string room, string program) => Path.Combine(Repository.OutputOf($"MgrPlatform.{room}"), program + ".dll");

    private static string InSdk(string language, string name) => Path.Combine(Repository.Root, "plugin-sdk", language, name);
}
