using System.Runtime.CompilerServices;

namespace MgrPlatform.Conformance.Tests;

/// <summary>The tests of the examples start the first <c>mgrp</c> in the <c>PATH</c>, unless <c>MGRP</c> names one.</summary>
internal static class BuiltMgrp
{
    [ModuleInitializer]
    public static void AddToPath() => Environment.SetEnvironmentVariable(
        "PATH", $"{Repository.OutputOf("MgrPlatform.Cli")}:{Environment.GetEnvironmentVariable("PATH")}");
}
