internal import CLinux
internal import Glibc

/// Detects network file systems, on which file locks are unreliable, and measures single files.
package enum FileSystemKind {
    /// `statfs(2)` magic numbers of file systems whose locks or shared memory are not fully shared.
    private static let shared: [UInt32: String] = [
        0x6969: "NFS", 0x517B: "SMB", 0xFF53_4D42: "SMB", 0xFE53_4D42: "SMB",
        0x0102_1997: "9p", 0x6573_5546: "FUSE or virtiofs", 0x00C3_6400: "Ceph",
        0x5346_414F: "AFS", 0x0116_1970: "GFS2", 0x7461_636F: "OCFS2", 0x0BD0_0BD0: "Lustre",
        0x786F_4256: "a VirtualBox share", 0x4750_4653: "GPFS",
    ]

    /// The name of the shared file system that `path` lies on; `nil` if it is a local one.
    package static func sharedName(of path: String) throws(SystemError) -> String? {
        var status = statfs()
        try checked(unsafe statfs(path, &status), to: "determine the file system of \(path)")
        return shared[UInt32(truncatingIfNeeded: status.f_type)]
    }

    /// The size of the file at `path` in bytes, or `nil` if there is none.
    package static func size(of path: String) -> Int64? {
        FileStore.status(of: path).map { Int64($0.st_size) }
    }
}
