namespace MgrPlatform.CephTool.Words;

/// <summary>Reads the input file of <c>-i</c>.</summary>
internal static class CommandInput
{
    private const int MaxBytes = 127 << 20; // Leaves room for the command in a 128 MiB frame.

    /// <param name="file">Null for none, <c>-</c> for stdin.</param>
    /// <exception cref="CommandLineException">The file cannot be read or is too large.</exception>
    public static async Task<ReadOnlyMemory<byte>> ReadAsync(string? file, CancellationToken cancellationToken)
    {
        if (file is null)
        {
            return ReadOnlyMemory<byte>.Empty;
        }

        try
        {
            await using var source = file == "-" ? Console.OpenStandardInput() : File.OpenRead(file);
            using var input = new MemoryStream();
            var buffer = new byte[64 * 1024];
            while (await source.ReadAsync(buffer, cancellationToken) is > 0 and var count)
            {
                if (Math.Max(source.CanSeek ? source.Length : 0, input.Length + count) > MaxBytes)
                {
                    throw new CommandLineException($"ceph: the input is larger than the limit of {MaxBytes >> 20} MiB", ExitCode.Failure);
                }

                input.Write(buffer, 0, count);
            }

            return input.ToArray();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            var reason = Directory.Exists(file) ? $"'{file}' is a directory" : error.Message;
            var advice = File.Exists(Path.Combine(file, "plugin.json")) ? "; make a package of it with 'mgrp module pack'" : "";
            throw new CommandLineException($"ceph: cannot read the input file: {reason}{advice}", ExitCode.Failure);
        }
    }
}
