using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace QuorumLock.Internal;

/// <summary>The C interface, which include/redlock/c.h describes.</summary>
internal static unsafe partial class Native
{
    public const int Ok = 0;
    public const int Cancelled = 2;
    public const int Contended = 3;
    public const int Lost = 8;
    public const int Closed = 10;
    public const int BadHandle = 100;
    public const int NoEvent = 101;
    private const string Library = "redlock_native";

    public enum EventKind
    {
        Granted = 1,
        Failed,
        Lost,
        Released,
        Log,
        Credentials,
    }

    public static string Message => Marshal.PtrToStringUTF8(MessageOfThread()) ?? string.Empty;

    /// <summary>Replaces the loader's list of the files that it has tried.</summary>
    public static void Load()
    {
        try
        {
            _ = MessageOfThread();
        }
        catch (Exception error) when (error is DllNotFoundException or BadImageFormatException)
        {
            throw new DllNotFoundException(
                $"QuorumLock cannot load its native library on {RuntimeInformation.RuntimeIdentifier}. Publish the application for " +
                "linux-x64 or linux-arm64 (glibc 2.34 or later), linux-musl-x64, win-x64 or osx-arm64; elsewhere, use the redlock agent.",
                error);
        }
    }

    /// <summary>On Unix, .NET changes only its own copy of the environment. A CLI that this process starts would get that
    /// copy, and could use other nodes or another prefix than the native library.</summary>
    public static void RefuseHiddenVariables(bool searchesForFile)
    {
        bool IsRead(string name) => name.StartsWith("REDLOCK_", StringComparison.Ordinal) || (searchesForFile && name is "HOME" or "XDG_CONFIG_HOME");
        var hidden = OperatingSystem.IsWindows() ? null : Environment.GetEnvironmentVariables().Keys.Cast<string>().FirstOrDefault(name =>
            IsRead(name) && Environment.GetEnvironmentVariable(name) != Marshal.PtrToStringUTF8(GetEnv(name)));
        if (hidden is not null)
        {
            throw new QuorumLockException(
                QuorumLockError.Invalid,
                $"{hidden} was set inside this process, where LoadConfig() cannot read it. Set it before the process starts, or use QuorumLockOptions instead.");
        }
    }

    public static int Acquire(ulong manager, byte[][] names, in Options options, out ulong id)
    {
        var parts = names.Length == 1 ? stackalloc Name[1] : new Name[names.Length];
        fixed (byte* bytes = names.Length == 1 ? names[0] : [.. names.SelectMany(name => name)])
        fixed (Name* first = parts)
        {
            for (int index = 0, offset = 0; index < names.Length; offset += names[index++].Length)
            {
                parts[index] = new() { Bytes = bytes + offset, Length = (nuint)names[index].Length };
            }
            return Acquire(manager, first, (nuint)names.Length, options, out id);
        }
    }

    /// <summary>Each setting is two strings: its name and its value.</summary>
    [LibraryImport(Library, EntryPoint = "redlock_open", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int Open(string[] settings, nuint count, out Manager manager);

    [LibraryImport(Library, EntryPoint = "redlock_open_config", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int OpenConfig(string? file, string[] settings, nuint count, out Manager manager);

    [LibraryImport("libc", EntryPoint = "getenv", StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint GetEnv(string name);

    [LibraryImport(Library, EntryPoint = "redlock_get_setting", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int GetSetting(ulong manager, string name);

    [LibraryImport(Library, EntryPoint = "redlock_acquire")]
    public static partial int Acquire(ulong manager, Name* names, nuint count, in Options options, out ulong id);

    [LibraryImport(Library, EntryPoint = "redlock_cancel")]
    public static partial int Cancel(ulong manager, ulong id);

    [LibraryImport(Library, EntryPoint = "redlock_valid_for")]
    public static partial int ValidFor(ulong manager, ulong id, out long milliseconds);

    [LibraryImport(Library, EntryPoint = "redlock_release")]
    public static partial int Release(ulong manager, ulong id);

    [LibraryImport(Library, EntryPoint = "redlock_next_event")]
    public static partial int NextEvent(ulong manager, long timeoutMilliseconds, ref Event next);

    [LibraryImport(Library, EntryPoint = "redlock_provide_credentials", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int ProvideCredentials(ulong manager, ulong tag, string? user, string? password, long lifetimeMilliseconds);

    [LibraryImport(Library, EntryPoint = "redlock_close")]
    private static partial int Close(ulong manager);

    [LibraryImport(Library, EntryPoint = "redlock_message")]
    private static partial nint MessageOfThread();

    [StructLayout(LayoutKind.Sequential)]
    public struct Name
    {
        public byte* Bytes;
        public nuint Length;
    }

    [StructLayout(LayoutKind.Sequential)]
    public struct Options
    {
        public uint Size;
        public LockMode Mode;
        public int Permits;
        public int Fencing;
        public ulong Tag;
        public long Wait;
        public long TryTimeout;
        public long Ttl;
        public long MinValidity;
        public long MaxHold;
        public long MinHold;
    }

    [StructLayout(LayoutKind.Sequential)]
    public struct Event
    {
        public uint Size;
        public EventKind Kind;
        public ulong Id;
        public ulong Tag;
        public long FencingToken;
        public int Status;
        public int LogLevel;
    }

    /// <summary>Owns a manager. Calls pass its number instead, which is never reused, so they do not keep it from closing.</summary>
    public sealed class Manager() : SafeHandleZeroOrMinusOneIsInvalid(ownsHandle: true)
    {
        public ulong Number => (ulong)this.handle;

        protected override bool ReleaseHandle() => Native.Close(this.Number) == Ok;
    }
}
