using System.Diagnostics;

namespace MgrPlatform.TestKit.Processes;

/// <summary>The <c>mgrp</c> that tests start: the one that was built with them, or the published one that <c>MGRP</c> names.</summary>
public static class MgrpProgram
{
    private static readonly string? Published = Environment.GetEnvironmentVariable("MGRP") is { Length: > 0 } path ? path : null;

    /// <param name="built">The assembly that was built.</param>
    public static ProcessStartInfo StartInfo(string built, params IEnumerable<string> arguments)
    {
        var info = Published is null ? new ProcessStartInfo("dotnet", [built, .. arguments]) : new ProcessStartInfo(Published, arguments);
        info.RedirectStandardInput = true; // A prompt would read what the test runner is told.

        // It lives for seconds: to compile it a second time, for speed, would take longer than that speed gains.
        info.Environment["DOTNET_TC_CallCountingDelayMs"] = "2000";
        return info;
    }
}
