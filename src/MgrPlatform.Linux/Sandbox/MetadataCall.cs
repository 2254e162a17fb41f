namespace MgrPlatform.Linux.Sandbox;

/// <summary>A system call that changes a file's mode, owner, times or extended attributes, which Landlock does not control.</summary>
/// <param name="FlagsArgument">The index of its <c>AT_</c> flags, if it has any.</param>
public sealed record MetadataCall(SystemCall Call, MetadataCall.Change Changes, MetadataCall.Target Takes, int? FlagsArgument = null)
{
    public enum Change
    {
        Mode,
        Owner,
        TimesInSeconds,
        TimesInMicroseconds,
        TimesInNanoseconds,
        SetAttribute,
        RemoveAttribute,
    }

    /// <summary>How the first arguments name the file. The new values follow them.</summary>
    public enum Target
    {
        Path,
        PathOfLink,
        Descriptor,
        DirectoryAndPath,
    }

    public static MetadataCall[] All { get; } =
    [
        new(new(90, -1), Change.Mode, Target.Path), // chmod
        new(new(91, 52), Change.Mode, Target.Descriptor), // fchmod
        new(SystemCall.FchmodAt, Change.Mode, Target.DirectoryAndPath),
        new(new(452, 452), Change.Mode, Target.DirectoryAndPath, FlagsArgument: 3), // fchmodat2
        new(new(92, -1), Change.Owner, Target.Path), // chown
        new(new(93, 55), Change.Owner, Target.Descriptor), // fchown
        new(new(94, -1), Change.Owner, Target.PathOfLink), // lchown
        new(SystemCall.FchownAt, Change.Owner, Target.DirectoryAndPath, FlagsArgument: 4),
        new(new(132, -1), Change.TimesInSeconds, Target.Path), // utime
        new(new(235, -1), Change.TimesInMicroseconds, Target.Path), // utimes
        new(new(261, -1), Change.TimesInMicroseconds, Target.DirectoryAndPath), // futimesat
        new(SystemCall.UtimensAt, Change.TimesInNanoseconds, Target.DirectoryAndPath, FlagsArgument: 3),
        new(SystemCall.SetXattr, Change.SetAttribute, Target.Path),
        new(new(189, 6), Change.SetAttribute, Target.PathOfLink), // lsetxattr
        new(new(190, 7), Change.SetAttribute, Target.Descriptor), // fsetxattr
        new(SystemCall.RemoveXattr, Change.RemoveAttribute, Target.Path),
        new(new(198, 15), Change.RemoveAttribute, Target.PathOfLink), // lremovexattr
        new(new(199, 16), Change.RemoveAttribute, Target.Descriptor), // fremovexattr
    ];

    public bool ChangesTimes => Changes is Change.TimesInSeconds or Change.TimesInMicroseconds or Change.TimesInNanoseconds;

    public static MetadataCall? Find(int number) => Array.Find(All, known => known.Call.Number == number);
}
