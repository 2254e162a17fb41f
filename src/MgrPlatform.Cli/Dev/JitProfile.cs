using System.Runtime;
using System.Runtime.CompilerServices;

namespace MgrPlatform.Cli.Dev;

/// <summary>
/// Lets a second core compile what the last start needed. Most of a cluster's start is the JIT: generic code of the framework over value
/// types, which cannot be compiled ahead of time without the framework itself.
/// </summary>
internal sealed class JitProfile : IDisposable
{
    private readonly string _own;
    private readonly string _kept;

    private JitProfile(string own, string kept) => (_own, _kept) = (own, kept);

    /// <returns>Null under NativeAOT, or when the user has no writable cache, which makes startup slower.</returns>
    public static JitProfile? Start()
    {
        if (!RuntimeFeature.IsDynamicCodeCompiled || UserCache.Folder is not { } cache)
        {
            return null;
        }

        try
        {
            // The runtime reads and writes one file, without a lock: each process gives it a copy, and a whole one is renamed into place.
            var folder = Directory.CreateDirectory(cache).FullName;
            var (own, kept) = (Path.Combine(folder, Path.GetRandomFileName()), Path.Combine(folder, "start.jit"));
            if (File.Exists(kept))
            {
                File.Copy(kept, own);
            }

            ProfileOptimization.SetProfileRoot(folder);
            ProfileOptimization.StartProfile(Path.GetFileName(own));
            File.Delete(own);
            return new JitProfile(own, kept);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>The start is over: what it compiled is for the next one.</summary>
    public void Keep() => End(() => File.Move(_own, _kept, overwrite: true));

    public void Dispose() => End(() => File.Delete(_own));

    private static void End(Action withFile)
    {
        ProfileOptimization.StartProfile(null); // Ends the recording and writes it.
        try
        {
            withFile();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // With one core nothing is recorded, and a cache may be emptied at any time.
        }
    }
}
