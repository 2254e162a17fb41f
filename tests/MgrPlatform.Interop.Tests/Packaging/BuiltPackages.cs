namespace MgrPlatform.Interop.Tests.Packaging;

/// <summary>The output of <c>packaging/build.sh</c>. Tests do not build it, because that would starve other tests' clusters.</summary>
internal static class BuiltPackages
{
    /// <summary>Skips the test if <c>MGRP_PACKAGES</c> is not set.</summary>
    public static string Require()
    {
        var folder = Environment.GetEnvironmentVariable("MGRP_PACKAGES") ?? "";
        Assert.SkipWhen(folder.Length == 0, "set MGRP_PACKAGES to the output of packaging/build.sh, or use .ci/qualify");
        return folder;
    }
}
