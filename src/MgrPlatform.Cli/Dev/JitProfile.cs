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
            // The runtime reads and writes its profile without a lock. Each process therefore uses a copy, and renames it into place.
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

    /// <summary>Stores the profile for the next start.</summary>
    public void Keep() => End(() => File.Move(_own, _kept, overwrite: true));

    public void Dispose() => End(() => File.Delete(_own));

    private static void End(Action withFile)
    {
        ProfileOptimization.StartProfile(null); // Stops the recording and writes the profile.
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
