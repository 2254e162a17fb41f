using System.Runtime.InteropServices;
using MgrPlatform.Linux;

namespace MgrPlatform.CephTool;

/// <summary>
/// A file that the user names for a result. A bad path fails before the work starts, but nothing is created or changed until there is a
/// result. An existing file is written in place, so it keeps its owner, mode and links, and can be a device or be in <c>/etc/pve</c>.
/// </summary>
public sealed class OutputFile : IDisposable
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly string _path;
    private readonly uint _user;
    private readonly uint _group;
    private FileStream? _file;
    private bool _hasContent;

    /// <param name="user">The owner that the file gets when it is written.</param>
    /// <exception cref="CommandLineException">The file cannot be written.</exception>
    public OutputFile(string path, uint user = Accounts.Unchanged, uint group = Accounts.Unchanged)
    {
        (_path, _user, _group) = (path, user, group);
        Explain(() =>
        {
            if (Posix.TryStat(path, followLink: true) is not null)
            {
                _file = Open(isPrivate: true);
                return;
            }

            using var probe = Open(isPrivate: true);
            Delete();
            SetOwner(probe);
        });
    }

    /// <summary>The first call replaces the file's content, and later calls append.</summary>
    /// <param name="isPrivate">Only its owner may read the file, if this call creates it.</param>
    /// <exception cref="CommandLineException">The write fails, for example because the disk is full.</exception>
    public void Write(ReadOnlyMemory<byte> content, bool isPrivate = false) => Explain(() =>
    {
        if (_hasContent)
        {
            _file!.Write(content.Span);
            return;
        }

        var isNew = Posix.TryStat(_path, followLink: true) is null;
        _file ??= Open(isPrivate);
        try
        {
            Replace(_file, content.Span);
        }
        catch (IOException) when (isNew)
        {
            Delete();
            throw;
        }

        _hasContent = true;
        SetOwner(_file);
    });

    public void Dispose() => _file?.Dispose();

    /// <summary>The part that needs new space is written first, so that a full disk leaves the old content.</summary>
    private static void Replace(FileStream file, ReadOnlySpan<byte> content)
    {
        if (!file.CanSeek || file.Length == 0)
        {
            file.Write(content);
            return;
        }

        var old = file.Length;
        var overlap = (int)Math.Min(old, content.Length);
        try
        {
            RandomAccess.Write(file.SafeFileHandle, content[overlap..], old);
        }
        catch (IOException)
        {
            file.SetLength(old);
            throw;
        }

        file.Write(content[..overlap]);
        file.SetLength(content.Length);
        file.Position = content.Length;
    }

    private FileStream Open(bool isPrivate) => new(_path, new FileStreamOptions
    {
        Mode = FileMode.OpenOrCreate,
        Access = FileAccess.Write,
        Share = FileShare.ReadWrite,
        BufferSize = 0,
        UnixCreateMode = isPrivate ? OwnerOnly : null,
    });

    /// <summary>The path can be a link that had no target, which must stay.</summary>
    private void Delete() => File.Delete(Posix.RealPath(_path) ?? _path);

    private void SetOwner(FileStream file)
    {
        if ((_user, _group) is not (Accounts.Unchanged, Accounts.Unchanged) && !Accounts.TryChangeOwner(file.SafeFileHandle, _user, _group))
        {
            var reason = Marshal.GetLastPInvokeErrorMessage();
            throw new CommandLineException($"cannot change the owner of '{_path}': {reason}", ExitCode.Failure);
        }
    }

    private void Explain(Action work)
    {
        try
        {
            work();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            var reason = error switch
            {
                _ when Directory.Exists(_path) => "it is a directory",
                ArgumentException => "it is not a file name",
                DirectoryNotFoundException => "its directory does not exist",
                UnauthorizedAccessException => "permission denied",
                _ => error.Message,
            };
            throw new CommandLineException($"cannot write '{_path}': {reason}", ExitCode.Failure);
        }
    }
}
