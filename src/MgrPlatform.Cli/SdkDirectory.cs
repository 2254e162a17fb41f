namespace MgrPlatform.Cli;

/// <summary>The directory next to <c>mgrp</c> that contains the SDKs.</summary>
internal static class SdkDirectory
{
    public static string FullPath { get; } = Path.Combine(AppContext.BaseDirectory, "sdk");

    public static string Of(string language) => Path.Combine(FullPath, language);
}
