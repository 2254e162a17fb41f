using MgrPlatform.Modules.Data.Basics;

namespace MgrPlatform.Modules.Control.Lifecycle.Stores;

/// <summary>The store keys that a module's new version has changed on this manager. Safe from any thread.</summary>
internal sealed class WrittenKeys
{
    private const int MaxKeys = 10;

    private readonly Lock _lock = new();
    private readonly SortedSet<string> _keys = new(StringComparer.Ordinal);
    private string? _folder;
    private bool _hasMore;

    public void Clear()
    {
        lock (_lock)
        {
            _keys.Clear();
            _hasMore = false;
        }
    }

    /// <param name="folder">That of the code that writes. Only the last writer's keys are kept.</param>
    public void Add(string folder, string key)
    {
        lock (_lock)
        {
            if (folder != _folder)
            {
                Clear();
                _folder = folder;
            }

            if (_keys.Count < MaxKeys)
            {
                _keys.Add(key);
            }

            _hasMore |= !_keys.Contains(key);
        }
    }

    /// <returns>Null if the code in this folder has changed none.</returns>
    public string? Describe(string folder)
    {
        lock (_lock)
        {
            return folder == _folder && _keys.Count > 0
                ? string.Join(", ", _keys.Select(static key => $"'{ModuleText.OneLine(key)}'")) + (_hasMore ? " and more" : "")
                : null;
        }
    }
}
