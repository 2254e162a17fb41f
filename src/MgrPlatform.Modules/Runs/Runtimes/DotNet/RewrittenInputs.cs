using System.Security.Cryptography;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Runs.Runtimes.DotNet;

/// <summary>
/// Ends the loop of a project whose own target writes a watched file, so that each build starts the next. Such a write looks like a
/// save during the build. It is therefore ignored only if the content has stayed the same, and is otherwise reported.
/// </summary>
internal sealed class RewrittenInputs
{
    private const int MaxRepeats = 3;

    /// <summary>The files that changed during the last build, with the hashes that they had before it, if known.</summary>
    private Dictionary<string, string?> _hashes = [];

    private FileVersions _built = new([]);
    private int _repeats;

    public void BeforeBuild() => _hashes = _hashes.Keys.ToDictionary(static file => file, HashOf);

    /// <param name="built">The inputs that did not change during the build.</param>
    public void AfterBuild(FileVersions built, FileVersions current)
    {
        _built = built;
        _hashes = current.ChangedSince(built).ToDictionary(static file => file, _hashes.GetValueOrDefault);
    }

    /// <param name="hasOutput">The last build has succeeded.</param>
    /// <returns>True if its output is still right.</returns>
    /// <exception cref="RunnerStartException">Nothing but the builds themselves seems to cause the builds.</exception>
    public bool AreUnchanged(FileVersions current, bool hasOutput)
    {
        var changed = current.ChangedSince(_built).Concat(_built.Files.Except(current.Files));
        if (_hashes.Count == 0 || !changed.All(_hashes.ContainsKey))
        {
            _repeats = 0;
            return false;
        }

        if (hasOutput && _hashes.All(static file => file.Value is not null && file.Value == HashOf(file.Key)))
        {
            _repeats = 0;
            return true;
        }

        if (++_repeats <= MaxRepeats)
        {
            return false;
        }

        _repeats = 0;
        throw new RunnerStartException(
            $"{ModuleText.OneLine(_hashes.Keys.First())} has changed during each of the last builds, so the next one waits for a save. "
                + "If a target of the project writes that file, write it to $(IntermediateOutputPath) instead",
            isPermanent: true);
    }

    private static string? HashOf(string file)
    {
        if (Posix.TryStat(file) is not { IsFile: true })
        {
            return null;
        }

        using var stream = File.OpenRead(file);
        return Convert.ToHexString(SHA256.HashData(stream));
    }
}
